import"./chunk-WZC4JLZH.js";
