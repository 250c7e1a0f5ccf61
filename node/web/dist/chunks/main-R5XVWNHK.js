import"./chunk-5FFU3KS5.js";
