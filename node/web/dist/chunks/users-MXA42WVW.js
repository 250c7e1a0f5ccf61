import{e as r,f as m,g as p}from"./chunk-HCSEOF2A.js";import"./chunk-UN4OH43V.js";import"./chunk-EWLMV45O.js";export{m as OpenNote,p as Users,r as useRoles};
