import"./chunk-CQBIY2R4.js";
