import{a as r,b as m}from"./chunk-HLXWAQ3C.js";import"./chunk-E5TB4UXS.js";import"./chunk-N5AWD7IG.js";import"./chunk-SENYWW3O.js";import"./chunk-VKK3D5VA.js";export{m as Audit,r as search};
