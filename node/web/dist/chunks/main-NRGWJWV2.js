import"./chunk-UD3UIALJ.js";
