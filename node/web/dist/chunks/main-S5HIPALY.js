import"./chunk-KYHDVCUQ.js";
