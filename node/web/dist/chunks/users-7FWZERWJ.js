import{c as r,d as m,e as p,f as t,g as e}from"./chunk-RXOGKGY4.js";import"./chunk-YQOHULJL.js";import"./chunk-SCBGJWTE.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
