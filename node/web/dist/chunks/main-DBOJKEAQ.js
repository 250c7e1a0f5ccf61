import"./chunk-LGMJLG5H.js";
