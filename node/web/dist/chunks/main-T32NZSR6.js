import"./chunk-JOPETENZ.js";
