import"./chunk-FRKYQ5XT.js";
