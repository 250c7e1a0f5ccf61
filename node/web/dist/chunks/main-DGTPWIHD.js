import"./chunk-CMXMOFOH.js";
