import"./chunk-SFYAOFJT.js";
