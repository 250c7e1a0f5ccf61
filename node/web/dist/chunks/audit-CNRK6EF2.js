import{a as r,b as m}from"./chunk-VC3EAU3Y.js";import"./chunk-AA532MO5.js";import"./chunk-BPPE36SN.js";import"./chunk-TUJHCL2T.js";import"./chunk-6W7IRKPV.js";export{m as Audit,r as search};
