import{e as r,f as m,g as p}from"./chunk-J5NFZBKI.js";import"./chunk-WV3QHPR6.js";import"./chunk-ULDWOJKL.js";export{m as OpenNote,p as Users,r as useRoles};
