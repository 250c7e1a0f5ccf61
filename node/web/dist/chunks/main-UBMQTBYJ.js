import"./chunk-CBY73MRB.js";
