import{a as r,b as m}from"./chunk-NWLOF2MX.js";import"./chunk-Q4EN3JVW.js";import"./chunk-H6HF7ANX.js";export{m as Audit,r as search};
