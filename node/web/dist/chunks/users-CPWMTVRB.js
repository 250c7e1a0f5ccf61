import{c as r,d as m,e as p,f as t,g as e}from"./chunk-ZBI7IKGS.js";import"./chunk-JCZX4R4X.js";import"./chunk-FW2DZ2SF.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
