import"./chunk-UERE5PAB.js";
