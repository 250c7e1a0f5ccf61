import{a as r,b as m}from"./chunk-2TZEGD7C.js";import"./chunk-B2HMD2YU.js";import"./chunk-ANNTD7AV.js";import"./chunk-5FQEZEBY.js";import"./chunk-WHMC3MGD.js";export{m as Audit,r as search};
