# Adds a directory to the user's PATH, or removes it. A string of NSIS has at most 1024 characters and would cut a long PATH short, so
# the value stays in a buffer. The backslash at the end of the entry keeps it from matching a longer name.
!include WinMessages.nsh

!define /ifndef HKEY_CURRENT_USER 0x80000001
!define /ifndef REG_EXPAND_SZ 2
!define /ifndef ERROR_FILE_NOT_FOUND 2
!define ANY_TYPE_UNEXPANDED 0x1000FFFF
!define PATH_BYTES_MAX 65536
!define PATH_BUFFER_BYTES 70000

!macro ChangeUserPath CHANGE DIRECTORY
  StrCpy $1 ";${DIRECTORY}\"
  System::Alloc ${PATH_BUFFER_BYTES}
  Pop $2
  System::Call 'advapi32::RegGetValueW(p ${HKEY_CURRENT_USER}, w "Environment", w "Path", i ${ANY_TYPE_UNEXPANDED}, p 0, p r2, *i ${PATH_BYTES_MAX}) i .r0'
  ${If} $0 == 0
  ${OrIf} $0 == ${ERROR_FILE_NOT_FOUND}
    System::Call 'shlwapi::StrStrIW(p r2, w r1) p .r3'
    !if ${CHANGE} == add
      ${If} $3 P= 0
        System::Call 'kernel32::lstrcatW(p r2, w r1)'
      ${EndIf}
    !else
      ${If} $3 P<> 0
        # What follows the entry moves to its place. A character has two bytes, and a null character ends the text.
        StrLen $4 $1
        IntOp $4 $4 * 2
        IntPtrOp $4 $3 + $4
        System::Call 'kernel32::lstrlenW(p r4) i .r5'
        IntOp $5 $5 * 2
        IntOp $5 $5 + 2
        System::Call 'kernel32::RtlMoveMemory(p r3, p r4, p r5)'
      ${EndIf}
    !endif
    System::Call 'kernel32::lstrlenW(p r2) i .r5'
    IntOp $5 $5 * 2
    IntOp $5 $5 + 2
    System::Call 'advapi32::RegSetKeyValueW(p ${HKEY_CURRENT_USER}, w "Environment", w "Path", i ${REG_EXPAND_SZ}, p r2, i r5)'
    # Explorer then gives the new value to the terminals that it starts.
    SendMessage ${HWND_BROADCAST} ${WM_SETTINGCHANGE} 0 "STR:Environment" /TIMEOUT=1000
  ${EndIf}
  System::Free $2
!macroend
