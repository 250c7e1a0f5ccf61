import"./chunk-WF3LRTGG.js";
