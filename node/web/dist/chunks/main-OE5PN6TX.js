import"./chunk-NO4D2KX3.js";
