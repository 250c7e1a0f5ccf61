import"./chunk-O6HIDFPY.js";
