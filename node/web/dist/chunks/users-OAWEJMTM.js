import{e as r,f as m,g as p}from"./chunk-TAC5MPOQ.js";import"./chunk-3O4TMDW2.js";import"./chunk-F547QZ4V.js";export{m as OpenNote,p as Users,r as useRoles};
