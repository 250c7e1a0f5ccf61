import{a as r,b as m}from"./chunk-XNQC2ATH.js";import"./chunk-UUZZSBXH.js";import"./chunk-Y2MCAIRV.js";import"./chunk-CIDSOO5I.js";import"./chunk-CMXMOFOH.js";export{m as Audit,r as search};
