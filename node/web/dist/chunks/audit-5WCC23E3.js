import{a as r,b as m}from"./chunk-ODE7OBKK.js";import"./chunk-ARL2LVMS.js";import"./chunk-CTIZ5FHO.js";import"./chunk-2HQ25XEI.js";import"./chunk-3B5V2775.js";export{m as Audit,r as search};
