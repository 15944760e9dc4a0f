# Rockpool.exe runs `rockpool` with its arguments. Windows would show a console window for node.exe itself.
Target amd64-unicode
Name Rockpool
OutFile "${OUTPUT}"
Icon "${ICON}"
RequestExecutionLevel user
SilentInstall silent

!include FileFunc.nsh

Section
  ${GetParameters} $0
  StrCmp $0 "" 0 +2
    StrCpy $0 "open --notify"
  # A working directory cannot be removed, so the agent must not have it in the installation.
  SetOutPath $PROFILE
  ExecShell open "$EXEDIR\node.exe" '"$EXEDIR\node_modules\rockpool\bin\rockpool.cjs" $0' SW_HIDE
SectionEnd
