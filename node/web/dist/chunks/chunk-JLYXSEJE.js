import{a as o}from"./chunk-LB4CDIW4.js";function d({name:n}){return o("a",{class:"text mono",href:"/queues/"+encodeURIComponent(n)},n)}export{d as a};
