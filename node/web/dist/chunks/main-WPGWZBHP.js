import"./chunk-RBXLZIYU.js";
