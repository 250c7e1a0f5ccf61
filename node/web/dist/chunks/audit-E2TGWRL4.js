import{a as r,b as m}from"./chunk-Z4GSHNKM.js";import"./chunk-YLWKXG57.js";import"./chunk-HJZ7YJQL.js";import"./chunk-3SW2RSCY.js";import"./chunk-MARRB5DK.js";export{m as Audit,r as search};
