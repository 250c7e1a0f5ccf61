import{e as r,f as m,g as p}from"./chunk-DUQA6SZ6.js";import"./chunk-HPSFMK5C.js";import"./chunk-36DOCH5T.js";export{m as OpenNote,p as Users,r as useRoles};
