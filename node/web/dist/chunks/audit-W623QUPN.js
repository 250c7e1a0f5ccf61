import{a as r,b as m}from"./chunk-MADZK3UO.js";import"./chunk-RWM2G7RP.js";import"./chunk-7WGUTGJW.js";export{m as Audit,r as search};
