import"./chunk-5FCTGZXI.js";
