import{e as r,f as m,g as p}from"./chunk-2PNPBJOM.js";import"./chunk-DPVD5SIH.js";import"./chunk-O6HIDFPY.js";export{m as OpenNote,p as Users,r as useRoles};
