import{e as r,f as m,g as p}from"./chunk-KCXTEFAE.js";import"./chunk-YZCUJQO7.js";import"./chunk-ZSC3YYJK.js";export{m as OpenNote,p as Users,r as useRoles};
