import"./chunk-4Y66NSNK.js";
