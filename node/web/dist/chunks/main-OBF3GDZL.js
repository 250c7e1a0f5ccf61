import"./chunk-ON6DE7LW.js";
